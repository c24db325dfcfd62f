import fs from 'node:fs'

const LIMITS_PATH = '/proc/self/limits'

/** Returns the process's limit on open files and sockets, or `undefined` if it is unlimited or unknown. */
export function openFilesLimit(): number | undefined {
  // Under Node's permission model, even `existsSync` throws for a path that is not allowed.
  if (process.permission?.has('fs.read', LIMITS_PATH) === false) return undefined
  // Only Linux exposes the limit in a file. Other systems would require a child process.
  return fs.existsSync(LIMITS_PATH) ? parseOpenFilesLimit(fs.readFileSync(LIMITS_PATH, 'latin1')) : undefined
}

/** Parses the soft limit from /proc/self/limits. The column after it is the hard limit. */
export function parseOpenFilesLimit(limits: string): number | undefined {
  const soft = /^Max open files\s+(\d+)\s/m.exec(limits)?.[1]
  return soft === undefined ? undefined : Number(soft)
}
