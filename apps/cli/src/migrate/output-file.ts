import { lstatSync, readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { UsageError } from '../errors/user-errors.ts'

/** Returns a test for the settings file that an earlier run wrote for the same node. Its first line names the node and the cluster. */
export function isSameNode(settingsText: string): (text: string) => boolean {
  return (text) => text.startsWith(settingsText.slice(0, settingsText.indexOf('\n') + 1))
}

/** Whether a text has only commands for `zookeeper-shell`, as `--undo` writes them. */
export function isShellScript(text: string): boolean {
  return text.split('\n').every((line) => line === '' || /^(create|set|deleteall) \//.test(line))
}

/**
 * Throws unless `--write` may replace `target`. A migration can be repeated, so it replaces its own earlier output. Any
 * other file may be the only copy of a broker's settings and passwords. `inputs` are the paths of Kafka's settings files.
 */
export function requireReplaceable(
  target: string,
  inputs: readonly string[],
  isEarlierOutput: (text: string) => boolean,
): void {
  if (statSync(dirname(target), { throwIfNoEntry: false })?.isDirectory() === false) {
    throw new UsageError(`--write: ${dirname(target)} is not a directory`)
  }
  const status = lstatSync(target, { throwIfNoEntry: false })
  if (status === undefined) return
  if (status.isDirectory()) throw new UsageError(`--write: ${target} is a directory; name a file`)
  // The new file is renamed into place, which would remove a link or a device instead of writing to it.
  if (!status.isFile()) throw new UsageError(`--write: ${target} is a link or a special file; name a regular file`)
  if (inputs.map((path) => statSync(path)).some(({ dev, ino }) => dev === status.dev && ino === status.ino)) {
    throw new UsageError(`--write would replace ${target}, which is needed to undo the migration; name another file`)
  }
  if (status.size > 0 && !isEarlierOutput(readFileSync(target, 'utf8'))) {
    throw new UsageError(`--write would replace ${target}, which has other content; name another file, or remove it`)
  }
}
