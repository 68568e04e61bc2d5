# Checks that no failed upgrade or rollback blocks the next one. .ci/kubernetes sources this file after chart.sh.

# Runs a command with a copy of the chart, and with images that need no build.
with_stand_ins() {
    local images=$scratch/stand-ins python
    python=$(python3 -c 'import sys; print(sys.executable)')
    mkdir -p "$images"/{app/{1,crashes},hook/kubectl}/bin
    cp -r "$root/src/Dike.Templates/content/chart" "$images"
    ln -s $(command -v bash kubectl sleep base64 gzip) "$images/hook/kubectl/bin"
    printf '#!/bin/sh\nexec "%s" "%s"\n' "$python" "$root/tests/Kubernetes/stand_in.py" >"$images/app/1/bin/entrypoint"
    printf '#!/bin/sh\nexit 1\n' >"$images/app/crashes/bin/entrypoint"
    chmod +x "$images"/app/*/bin/entrypoint
    "$@"
}

# Takes a hook and the first words of a command that its log advises, and runs that command as a user would.
follow() {
    local advice
    advice=$(grep -m 1 "^  $2" "$scratch/pod-$release-$1.log") || fail "The log of $1 advises no '$2'."
    bash -c "$advice" >"$scratch/advice.log" 2>&1 || fail "This advice has failed: $advice"
}

last_revision_is() { helm history "$release" --max 1 -o json | grep -qF "\"status\":\"$1\""; }

rendered() {
    helm template "$release" "$images/chart" --set image=app:1,hookImage=hook:kubectl |
        kubectl create --dry-run=client -f - -o jsonpath="{.kind}/{.metadata.name}=$1{'\n'}" | grep -v '=$' | LC_ALL=C sort | paste -sd ' '
}

check_recovery() {
    release=app
    upgrade --set image=app:1,hookImage=hook:kubectl || fail "The install has failed."
    check_repeated_failure
    check_evicted_hook
    check_failed_rollbacks
    check_manual_scaling

    echo "Argo CD is told to start the rollout without waiting for ready pods."
    expect "$(rendered '{.metadata.annotations.argocd\.argoproj\.io/hook}')" \
        "Job/app-drain=PreSync Job/app-rollout=Sync Job/app-secret=PreSync $(echo {Role,RoleBinding,ServiceAccount}/app-hook=PreSync,Sync)"
    expect "$(rendered '{.metadata.annotations.argocd\.argoproj\.io/sync-options}')" StatefulSet/app=SkipHealthCheck=true

    echo "The nodes listen on IPv4 and IPv6."
    expect "$(field pod/app-0 '.spec.containers[0].env[?(@.name=="Dike__Node__Listen")].value')" "[::]:7400"
}

check_repeated_failure() {
    echo "After two failed upgrades, the advised rollback brings the good build back."
    for _ in 1 2; do
        if upgrade --set image=app:crashes; then fail "Helm accepted a build that crashes."; fi
    done
    follow rollout "helm rollback"
    last_revision_is deployed || fail "The rollback is not recorded as a success."
    expect_images app:1 app:1 app:1
}

check_evicted_hook() {
    echo "An edit of values.yaml rolls out, although the hook is evicted."
    sed -i 's/limits: { memory: 1Gi }/limits: { memory: 2Gi }/' "$images/chart/values.yaml"

    # While two pods are unready, the hook waits. The kubelet reports only changes, so it leaves their states alone.
    for pod in app-{0,1}; do set_ready "$pod" False; done
    upgrade &
    local upgrading=$!
    eventually grep -F "if it stays unready: kubectl delete pod app-0" "$scratch/pod-app-rollout.log"
    evict "$(field pods '.items[?(@.metadata.labels.job-name=="app-rollout")].metadata.name')" >"$scratch/evict.log"
    eventually grep -F "exited app-rollout -15" "$scratch/events.log"
    set_ready app-0 True
    wait "$upgrading" || fail "The eviction has failed the upgrade."
    for pod in app-{0,1,2}; do expect "$(field "pod/$pod" '.spec.containers[0].resources.limits.memory')" 2Gi; done
}

check_failed_rollbacks() {
    echo "After a rollback has timed out, an upgrade runs."
    kubectl patch pod app-2 -p '{"metadata": {"finalizers": ["example.com/never-ends"]}}' >/dev/null
    if helm rollback app --wait --timeout 30s >"$scratch/helm.log" 2>&1; then fail "The rollback has not waited for the pods."; fi
    eventually last_revision_is failed
    kubectl patch pod app-2 -p '{"metadata": {"finalizers": null}}' >/dev/null
    upgrade --set replicas=4 || fail "The rollback has blocked an upgrade."

    echo "So it does after a rollback has lacked the tool to drain a node."
    if rollback 1; then fail "Helm scaled down without a drain."; fi
    logged drain "lacks the dike tool"
    last_revision_is failed || fail "The failed rollback is not recorded as such."
    upgrade || fail "The rollback has blocked an upgrade."
    expect_images app:1 app:1 app:1 app:1
}

check_manual_scaling() {
    echo "Helm takes the replica count back from kubectl scale."
    local force=()
    [[ $(helm version --short) == v3.* ]] || force=(--force-conflicts)
    kubectl scale statefulset app --replicas 3 >/dev/null
    upgrade "${force[@]}" || fail "kubectl scale has blocked an upgrade."
    expect_images app:1 app:1 app:1 app:1
}
