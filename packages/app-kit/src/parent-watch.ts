const INTERVAL_MS = 200

/**
 * Calls `callback` once if the shell of an npm script exits. npm runs a script in a shell and forwards signals only to
 * that shell, which dies and would leave this process running.
 *
 * This applies only if the script is a single foreground command. A longer script that starts a broker in the
 * background intends it to keep running.
 */
export function whenParentEnds(callback: () => void, env: NodeJS.ProcessEnv = process.env): void {
  if (!isWholeScript(env.npm_lifecycle_script ?? '')) return
  const parent = process.ppid
  const timer = setInterval(() => {
    if (process.ppid === parent) return
    clearInterval(timer)
    callback()
  }, INTERVAL_MS)
  timer.unref()
}

/**
 * Whether an npm script is a single foreground Ottla command, such as `ottla broker start`, npx's `'ottla'` or `exec
 * node path/to/ottla.js`.
 */
export function isWholeScript(script: string): boolean {
  if (/[&;|\n]/.test(script)) return false
  const [first, second] = script
    .trim()
    .replace(/^exec\s+/, '')
    .split(/\s+/)
    .filter((word) => !/^\w+=/.test(word))
    .map((word) => word.replace(/^(['"])(.*)\1$/, '$2'))
  const program = /(^|\/)node$/.test(first ?? '') ? second : first
  return /(^|\/)(ottla(-(broker|connect|schema-registry|rest-proxy|sql|console))?(\.js)?|start\.mjs)$/.test(
    program ?? '',
  )
}
