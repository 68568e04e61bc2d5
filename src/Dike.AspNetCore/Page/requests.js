// Reads JSON from the routes below the page. With a body, it posts an action.

async function request(path, parameters = {}, body = null) {
    const url = new URL(location.origin + location.pathname.replace(/\/?$/, path) + location.search);
    for (const [name, values] of Object.entries(parameters)) {
        url.searchParams.delete(name);
        [values ?? []].flat().forEach(value => url.searchParams.append(name, value));
    }

    // ActionPolicy.cs takes the header as a sign that no form of another site has sent the request.
    const post = body && { method: "POST", headers: { "Content-Type": "application/json", "Dike-Dashboard": "1" }, body: JSON.stringify(body) };
    const response = await fetch(url, { ...post, redirect: "manual", signal: AbortSignal.timeout(path === "/status" ? 15000 : 30000) }).catch(() => {
        throw new Error(body ? "The app does not answer. The command may have been applied, so read the key again." : "The app does not answer.");
    });
    if (response.ok) {
        return response.json();
    }

    const isDenied = response.type === "opaqueredirect" || response.status === 401 || response.status === 403;
    const reason = (await response.json().catch(() => null))?.error;
    throw new Error(reason ?? (isDenied ? "Access denied. Reload the page to sign in." : `The app answered with status ${response.status}.`));
}
