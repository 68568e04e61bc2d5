// The buttons of an instance, as WorkflowActions.cs offers them.

async function act({ ring, key }, order, done) {
    const controls = [...document.querySelectorAll("#actions button")];
    controls.forEach(one => one.toggleAttribute("disabled", true));
    show("outcome", note("Sending…"));
    const address = location.hash;
    const error = await request("/status/action", {}, { ring, key, ...order }).then(() => null, failure => failure.message);
    if (location.hash !== address) {
        return;
    }

    show("outcome", element("article", error ? "Critical" : "Good", error ?? done));
    byId("outcome").scrollIntoView({ block: "nearest" });
    controls.forEach(one => one.toggleAttribute("disabled", false));

    // After a refusal the form keeps what the operator has typed.
    if (!error) {
        readKey();
    }
}

function buttonOf(id, text, click) {
    const button = Object.assign(element("button", "next", text), { id, type: "button" });
    button.addEventListener("click", click);
    return button;
}

function signalFormOf(report, signals) {
    const type = Object.assign(element("select", "next", signals.map(({ name }) => new Option(plainText(name), name))), { ariaLabel: "Signal" });
    const value = Object.assign(element("textarea", "next"), { id: "signalvalue", rows: 2, ariaLabel: "The signal as JSON", spellcheck: false });
    const showHint = () => value.placeholder = signals[type.selectedIndex].hint;
    type.addEventListener("change", showHint);
    showHint();
    const send = () => act(report, { action: "signal", signal: type.value, value: value.value || "{}" }, `The signal ${type.value} was delivered.`);
    return element("div", "signalform", type, value, buttonOf("signal", "Send signal", send));
}

function actionsOf(report, actions) {
    if (!actions) {
        return [];
    }

    const retry = () => act(report, { action: "retry" }, "The workflow was resumed.");
    const cancel = () => {
        if (confirm(`Cancel ${plainText(report.ring)} ${plainText(report.key)}? It starts no new step, and runs its compensation.`)) {
            act(report, { action: "cancel" }, "The cancel was accepted.");
        }
    };
    const controls = [
        actions.retry ? buttonOf("retry", "Retry", retry) : [],
        actions.cancel ? buttonOf("cancel", "Cancel workflow", cancel) : [],
        actions.signals.length > 0 ? signalFormOf(report, actions.signals) : [],
    ].flat();
    return controls.length > 0 ? Object.assign(element("div", "", controls), { id: "actions" }) : [];
}
