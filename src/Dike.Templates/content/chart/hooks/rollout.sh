# Runs after Helm has changed the StatefulSet. Replaces the outdated pods, each only while all others are ready.
# Exits with 0 once the new build serves on all pods, and with 1 if it is refused. It is safe to interrupt and to run again.

# A refusal can end by itself, as when a member that it needs is restarting.
refusal_seconds=10
declare -A first_restarts refused_since
said=

say() {
    if [[ $1 != "$said" ]]; then
        echo "$1"
        said=$1
    fi
}

# Prints the word from the pod's /health/deployed, or else the HTTP status, or nothing. The image needs no curl.
ask() {
    local response=
    { exec 3<>"/dev/tcp/$1/8080"; } 2>/dev/null || return 0
    printf 'GET /health/deployed HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3
    read -r -d '' -t 5 response <&3 || true
    case ${response##*$'\n'} in
        Deployed | Waiting | Refused) echo "${response##*$'\n'}" ;;
        *) echo "${response:9:3}" ;;
    esac
}

# Takes a pod's name and uid, and "evict" or "delete". The uid keeps a late request from stopping the pod's successor.
stop() {
    local url=/api/v1/namespaces/$NAMESPACE/pods/$1 precondition="\"preconditions\": {\"uid\": \"$2\"}" verb=delete body answer
    body="{\"apiVersion\": \"v1\", \"kind\": \"DeleteOptions\", $precondition}"
    if [[ $3 == evict ]]; then
        verb=create
        url+=/eviction
        body="{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}, \"deleteOptions\": {$precondition}}"
    fi

    if answer=$(kubectl "$verb" --raw "$url" -f - 2>&1 <<<"$body"); then
        say "Replacing $1."
    elif [[ $answer == *TooManyRequests* ]]; then
        say "Waiting for the disruption budget."
    elif [[ $answer != *Conflict* && $answer != *NotFound* ]]; then
        fail "$answer"
    fi
}

# Judges the pod that read_pods has just read, which has the new build.
check_current() {
    local back="The data is kept. Upgrade to a corrected build, or roll back with the command at the top of this log."
    : "${first_restarts[$uid]:=${restarts:-0}}"
    if [[ $ready != True ]] && { [[ $reason == CrashLoopBackOff ]] || ((${restarts:-0} >= first_restarts[$uid] + 2)); }; then
        kube get pod "$pod" -o jsonpath="{$app.lastState.terminated.message}{'\n'}" >&2
        fail "The new build does not start on $pod. $back"
    elif [[ $answer == [34]?? ]]; then
        fail "$pod answers /health/deployed with $answer. The app must call MapDikeHealthChecks().AllowAnonymous()."
    elif [[ $answer != Refused ]]; then
        refused_since[$uid]=
    elif ((SECONDS - ${refused_since[$uid]:=$SECONDS} >= refusal_seconds)); then
        fail "The new build is refused on $pod. 'kubectl logs $pod' and 'dike status' say why. $back"
    else
        blocking+=" $pod"
    fi

    if [[ $answer != Deployed ]]; then
        switching+=" $pod"
    fi
}

# Sets next to the outdated pod whose turn it is, with the verb that stops it. Sets blocking to the pods that it must wait for.
read_pods() {
    local app=".status.containerStatuses[?(@.name=='app')]" unready='' refused='' ordinal pod uid revision deleted ready ip running reason restarts
    local fields="{.metadata.name},{.metadata.uid},{.metadata.labels.controller-revision-hash},{.metadata.deletionTimestamp}" lines line answer
    fields+=",{.status.conditions[?(@.type=='Ready')].status},{.status.podIP}"
    fields+=",{$app.state.running.startedAt},{$app.state.waiting.reason},{$app.restartCount}"
    lines=$(kube get pods -l "app.kubernetes.io/instance=$NAME,app.kubernetes.io/component=node" -o jsonpath="{range .items[*]}$fields{'\n'}{end}")
    local -A rows
    for line in $lines; do
        rows[${line%%,*}]=${line#*,}
    done

    next='' blocking='' switching=''
    for ((ordinal = replicas - 1; ordinal >= 0; ordinal--)); do
        pod=$NAME-$ordinal
        IFS=, read -r uid revision deleted ready ip running reason restarts <<<"${rows[$pod]:-}"
        answer=
        if [[ -n $running && -z $deleted ]]; then
            answer=$(ask "$ip") || true
        fi

        if [[ -z $uid || -n $deleted ]]; then
            blocking+=" $pod"
        elif [[ $revision == "$wanted" ]]; then
            check_current
            [[ $ready == True ]] || blocking+=" $pod${reason:+ ($reason)}"
        elif [[ -z $restarts || $reason =~ BackOff|Err|Invalid ]]; then
            # It cannot start, and has no vote to lose. So it waits for no other pod, as after a first install with a wrong image.
            stop "$pod" "$uid" delete
            blocking+=" $pod"
        elif [[ $ready != True && $answer == Refused ]]; then
            # Several pods can refuse a build. They still vote, so they go one at a time, but the budget would let none go.
            refused="$pod $uid delete"
        elif [[ $ready != True && -z $unready ]]; then
            unready="$pod $uid evict"
        elif [[ $ready != True ]]; then
            blocking+=" $pod (if it stays unready: kubectl delete pod $pod -n $NAMESPACE)"
        else
            next=${next:-$pod $uid evict}
        fi
    done

    if [[ -n $refused && -n $unready ]]; then
        blocking+=" ${unready%% *}"
    fi

    next=${refused:-${unready:-$next}}
}

# Removes the drained nodes that have left. After a rollback they are back, and take replicas again.
settle_drained() {
    local claims claim pod
    claims=$(kube get pvc -l "$mark=$NAME" -o jsonpath='{.items[*].metadata.name}')
    for claim in $claims; do
        pod=${claim#data-}
        read_members
        if ((${pod##*-} < replicas)); then
            dike nodes activate "$pod" --no-wait --node "$SEEDS"
            kube label pvc "$claim" "$mark-"
        else
            if is_member "$pod"; then
                dike nodes remove "$pod" --yes --node "$SEEDS"
            fi

            # A removed node does not start again on its volume.
            kube delete pvc "$claim"
        fi
    done
}

presume_rollback_failed
while true; do
    state=$(kube get statefulset "$NAME" -o jsonpath='{.spec.replicas},{.metadata.generation},{.status.observedGeneration},{.status.updateRevision}')
    IFS=, read -r replicas generation observed wanted <<<"$state"
    if [[ $observed != "$generation" ]]; then
        say "Waiting for the StatefulSet controller."
    else
        read_pods
        if [[ -n $blocking ]]; then
            say "Waiting for$blocking."
        elif [[ -n $next ]]; then
            read -r pod uid verb <<<"$next"
            stop "$pod" "$uid" "$verb"
        elif [[ -n $switching ]]; then
            say "Waiting for the new build to serve on$switching."
        else
            break
        fi
    fi

    sleep 1
done

settle_drained
echo "The build serves on all $replicas pods."
