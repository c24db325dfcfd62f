const INTERVAL_MS = 200

/**
 * Calls once where the process that started this one has ended, and took its end for ours. npm runs a program in a shell, and
 * passes a signal on to that shell alone, which dies of it and leaves the program behind.
 *
 * A longer script that starts a broker in the background means it to stay: so only a script that does nothing else
 * counts.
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

/** `ottla broker start`, `'ottla'` as npx has it, `exec node path/to/ottla.js`: one command, in the foreground. */
export function isWholeScript(script: string): boolean {
  if (/[&;|\n]/.test(script)) return false
  const [first, second] = script
    .trim()
    .replace(/^exec\s+/, '')
    .split(/\s+/)
    .filter((word) => !/^\w+=/.test(word))
    .map((word) => word.replace(/^(['"])(.*)\1$/, '$2'))
  const program = /(^|\/)node$/.test(first ?? '') ? second : first
  return /(^|\/)(ottla(-(broker|connect|schema-registry|rest-proxy|console))?(\.js)?|start\.mjs)$/.test(program ?? '')
}
