# The checks of the Helm chart. .ci/kubernetes sources this file, and has the control plane and the other functions.

# Runs Helm for $release, keeping the values that it has.
upgrade() {
    : >"$scratch/events.log"
    helm upgrade --install "$release" "$images/chart" --reset-then-reuse-values --wait --timeout 3m "$@" >"$scratch/helm.log" 2>&1
}

rollback() { helm rollback "$release" "$@" --wait --timeout 3m >"$scratch/helm.log" 2>&1; }
tool() { "$images/hook/dike/bin/dike" "$@" --node "$(field "pod/$release-0" .status.podIP)"; }
secret() { field "secret/$release-secret" .data.secret | base64 --decode; }
set_secret() { kubectl patch secret "$release-secret" -p '{"stringData": {"secret": "'"$1"'"}}' >/dev/null; }
logged() { grep -qF "$2" "$scratch/pod-$release-$1.log" || fail "The log of $1 lacks '$2'."; }
events() { grep -E "$1" "$scratch/events.log" | paste -sd ' '; }
expect() { [ "$1" = "$2" ] || fail "Expected '$2', but got '$1'."; }
expect_images() { expect "$(kubectl get pods -l app.kubernetes.io/component=node -o jsonpath='{.items[*].spec.containers[0].image}')" "$*"; }
expect_nodes() { expect "$(tool nodes list --json | grep -Eo 'Active|Joining|Draining|Drained|Removing' | sort | paste -sd ' ')" "$*"; }
expect_claims() { expect "$(field pvc '.items[*].metadata.name')" "$*"; }

# Adds 1 through a pod, and expects the counter to rise by the step of its build. No retry hides a build that does not serve yet.
count=0
expect_step() {
    local url
    url=http://$(field "pod/$release-$1" .status.podIP):8080/counters/home/add
    count=$((count + $2))
    expect "$(curl --silent --noproxy '*' --max-time 20 --header 'Content-Type: application/json' --data '{"n":1}' "$url")" "\"$count\""
}

check_builds() {
    release=shop
    echo "A first install with a wrong image fails, and an upgrade corrects it."
    if upgrade --set image=shop:missing,hookImage=hook:kubectl --timeout 30s; then fail "Helm installed a missing image."; fi
    eventually grep -F "shop-0 (ImagePullBackOff)" "$scratch/pod-shop-rollout.log"
    local first
    first=$(secret)
    upgrade --set image=shop:1 || fail "The template's app does not start."
    expect "${#first} $(secret)" "64 $first"
    for ordinal in 0 1 2; do expect_step "$ordinal" 1; done
    for path in live ready health/{started,live,ready,caught-up,deployed,quorum,backup,outbox}; do
        eventually curl --silent --fail --noproxy '*' "http://$(field pod/shop-0 .status.podIP):8080/$path"
    done

    echo "An upgrade ends when the new build serves, and stops one pod at a time."
    upgrade --set image=shop:doubles || fail "The upgrade has failed."
    for ordinal in 0 1 2; do expect_step "$ordinal" 2; done
    expect "$(events 'stopping|broken|exited shop-[0-9]')" \
        "stopping shop-2 exited shop-2 0 stopping shop-1 exited shop-1 0 stopping shop-0 exited shop-0 0"

    echo "A build that a node refuses at its start fails the upgrade, and a rollback brings the pod back."
    if upgrade --set image=shop:renamed-field; then fail "Helm accepted a refused build."; fi
    logged rollout "The new build does not start on shop-2"
    logged rollout "_value"
    expect_images shop:doubles shop:doubles shop:renamed-field
    expect_step 0 2
    rollback || fail "The rollback has failed."
    expect_step 2 2

    echo "So does a build that the other nodes refuse."
    if upgrade --set image=shop:other-result; then fail "Helm accepted a refused build."; fi
    logged rollout "The new build is refused on shop-2"
    rollback || fail "The rollback has failed."
    expect_images shop:doubles shop:doubles shop:doubles

    echo "A rollback of all pods brings the first build back."
    rollback 2 || fail "The rollback has failed."
    expect_step 0 1
}

check_secrets() {
    release=open count=0
    echo "A plaintext cluster gets a secret only in steps."
    upgrade --set image=shop:1,hookImage=hook:kubectl,insecure=true || fail "The install has failed."
    expect_step 0 1
    if upgrade --set insecure=false; then fail "Helm skipped the steps."; fi
    grep -qF tlsMode=Allowed "$scratch/helm.log" || fail "The refusal names no way out."
    for mode in Allowed Preferred Required; do
        upgrade --set "insecure=false,tlsMode=$mode" || fail "The step $mode has failed."
        expect_step 0 1
    done
    if tool nodes list >"$scratch/tool.log" 2>&1; then fail "A caller without the secret was served."; fi

    echo "The secret is rotated."
    local old new
    old=$(secret) new=$(openssl rand -hex 32)
    set_secret "$old,$new"
    upgrade --set secretVersion=2 || fail "Adding a secret has failed."
    set_secret "$new"
    upgrade --set secretVersion=3 || fail "Dropping a secret has failed."
    expect_step 0 1
    DIKE_SECRET=$new expect_nodes Active Active Active
    if DIKE_SECRET=$old tool nodes list >"$scratch/tool.log" 2>&1; then fail "The old secret still works."; fi
}

check_certificates() {
    release=certified count=0
    echo "A cluster with certificates needs no secret."
    "$images/hook/dike/bin/dike" certs "$scratch/certs" --nodes certified >/dev/null
    kubectl create secret generic tls --from-file={ca.crt="$scratch/certs/ca.crt",tls.crt="$scratch/certs/certified.crt"} \
        --from-file=tls.key="$scratch/certs/certified.key" >/dev/null
    upgrade --set image=shop:1,hookImage=hook:kubectl,tlsSecret=tls || fail "The install has failed."
    expect_step 0 1
    expect "$(kubectl get secret certified-secret --ignore-not-found)" ""
}

check_scaling() {
    release=safe count=0
    echo "A cluster with an existing secret is installed, and grows."
    local -x DIKE_SECRET
    DIKE_SECRET=$(openssl rand -hex 32)
    kubectl create secret generic ours --from-file=secret=/dev/stdin <<<"$DIKE_SECRET" >/dev/null
    upgrade --set image=shop:1,hookImage=hook:kubectl,existingSecret=ours || fail "The install has failed."
    expect_step 0 1
    upgrade --set replicas=5 || fail "Scaling up has failed."
    expect "$(events stopping)" ""
    expect_step 4 1

    # Without a drain, stopping both new pods would now cost the partition its quorum.
    tool rebalance wait >"$scratch/tool.log" 2>&1
    for ordinal in 3 4; do
        members=$(tool routes --json | tr -d ' \n' | grep -Eo '"members":\[[^]]*\]')
        [[ $members == *safe-$ordinal* ]] || tool move Counter 0 "$(grep -Eom 1 'safe-[0-2]' <<<"$members" | head -n 1)" "safe-$ordinal"
    done >"$scratch/tool.log" 2>&1

    echo "Scaling down is refused below three pods, and without the tool."
    if upgrade --set replicas=2; then fail "Helm accepted two pods."; fi
    if upgrade --set replicas=3; then fail "Helm scaled down without a drain."; fi
    logged drain "lacks the dike tool"
    is statefulset/safe .spec.replicas 5 || fail "The replica count has changed."

    echo "Drained nodes return if their upgrade is rolled back."
    upgrade --set hookImage=hook:dike || fail "Changing the hook's image has failed."
    if upgrade --set replicas=4,image=shop:renamed-field; then fail "Helm accepted a refused build."; fi
    expect_nodes Active Active Active Active Drained
    rollback || fail "The rollback has failed."
    expect_nodes Active Active Active Active Active

    echo "Scaling down drains first, then removes the nodes and their volumes."
    upgrade --set replicas=3 || fail "Scaling down has failed."
    [[ $(events 'stopping|exited safe-drain') == "exited safe-drain 0 stopping safe-"[34]" stopping safe-"[34] ]] || fail "The order is wrong."
    expect_step 0 1
    expect_nodes Active Active Active
    expect_claims data-safe-{0,1,2}

    echo "A later pod of the same name joins as a new node."
    upgrade --set replicas=4 || fail "Scaling up has failed."
    expect_step 3 1
    eventually tool status
}

# Takes the name of a namespace and of a function, which it runs there with a kubelet.
with_kubelet() {
    use_namespace "$1"
    python3 "$root/tests/Kubernetes/kubelet.py" "$scratch" "$images" "$1" "$host" >"$scratch/kubelet.log" 2>&1 &
    kubelet=$!
    "$2"
    stop_kubelet
}
