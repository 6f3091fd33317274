/**
 * Shell script for a container of a server. `ID SECONDS` pauses the server, and leaves a timer in the container that ends
 * the pause. `ID` alone ends it earlier. Each pause has a file, and the server continues when the last one is gone.
 *
 * `kill -1` spares its caller and the first process of the container, which is not the server.
 */
export const pauseScript = `
# The folder outlives a container, but not its name, which has the container's time of start.
folder=/dev/shm/tristate-pauses-$(cut -d ' ' -f 22 /proc/1/stat)
end() { rm "$folder/$1" && rmdir $folder && kill -CONT -1; }
if [ $# -eq 1 ]; then end "$1" 2>/dev/null; exit 0; fi
# Only the first pause sends the signal, which would stop the timers of the others too.
if mkdir $folder 2>/dev/null; then kill -STOP -1; fi
touch "$folder/$1" || { kill -CONT -1; exit 1; }
(sleep "$2"; end "$1") </dev/null >/dev/null 2>&1 &
`;
