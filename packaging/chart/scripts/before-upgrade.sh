# Runs before an upgrade. If it fails, Helm changes nothing. The arguments are those of "ringtail shrink".
set -euo pipefail

# Prints the answer of pod number $1 to /readyz. It needs neither TLS nor a password, which the upgrade may change.
ask() {
  exec 3<> "/dev/tcp/$NAME-$1.$NODES_DOMAIN/9121"
  printf 'GET /readyz HTTP/1.1\r\nHost: pod\r\nConnection: close\r\n\r\n' >&3
  cat <&3
}

is_ready() {
  local status
  read -r -t 5 _ status _ < <(ask "$1" 2> /dev/null) && [[ $status == 200 ]]
}

# Kubernetes restarts pods from the highest number down, and waits only for pods of a higher number. So the highest pods
# may be down: they are restarted first, which lets an upgrade mend the one before it.
check_pods() {
  local pod down=''
  for ((pod = 0; pod < FORMER_REPLICAS && pod < REPLICAS; pod++)); do
    if ! is_ready "$pod"; then
      down=$NAME-$pod
    elif [[ -n $down ]]; then
      echo "$down is not ready, and this upgrade would restart $NAME-$pod meanwhile."
      echo "Mend $down first, or set allow.restartWhilePodsAreDown=true for this upgrade."
      exit 1
    fi
  done
}

: "${FORMER_REPLICAS:=0}"
if [[ $POD_CHECKSUM != "${FORMER_POD_CHECKSUM:-}" && $RESTARTS_WHILE_DOWN != true ]]; then check_pods; fi
if ((FORMER_REPLICAS > REPLICAS)); then exec ringtail shrink "$@"; fi
echo 'The number of replicas does not fall, so no node is removed.'
