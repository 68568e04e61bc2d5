// Reads JSON from the routes below the page.

async function request(path, parameters = {}) {
    const url = new URL(location.origin + location.pathname.replace(/\/?$/, path) + location.search);
    Object.entries(parameters).forEach(([name, value]) => url.searchParams.set(name, value));
    const response = await fetch(url, { redirect: "manual", signal: AbortSignal.timeout(15000) }).catch(() => {
        throw new Error("The app does not answer.");
    });
    if (response.ok) {
        return response.json();
    }

    const isDenied = response.type === "opaqueredirect" || response.status === 401 || response.status === 403;
    const reason = (await response.json().catch(() => null))?.error;
    throw new Error(reason ?? (isDenied ? "Access denied. Reload the page to sign in." : `The app answered with status ${response.status}.`));
}
