// Reads JSON from the routes below the page.

async function request(path, parameters = {}) {
    const url = new URL(location.origin + location.pathname.replace(/\/?$/, path) + location.search);
    for (const [name, values] of Object.entries(parameters)) {
        url.searchParams.delete(name);
        [values ?? []].flat().forEach(value => url.searchParams.append(name, value));
    }

    const response = await fetch(url, { redirect: "manual", signal: AbortSignal.timeout(path === "/status" ? 15000 : 30000) }).catch(() => {
        throw new Error("The app does not answer.");
    });
    if (response.ok) {
        return response.json();
    }

    const isDenied = response.type === "opaqueredirect" || response.status === 401 || response.status === 403;
    const reason = (await response.json().catch(() => null))?.error;
    throw new Error(reason ?? (isDenied ? "Access denied. Reload the page to sign in." : `The app answered with status ${response.status}.`));
}
