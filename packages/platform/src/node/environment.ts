import { hostname } from 'node:os'

/** Returns an environment variable, or `undefined` if it is not set. */
export function environmentVariable(name: string): string | undefined {
  return process.env[name]
}

/** Returns the host name of this machine. */
export function machineName(): string {
  return hostname()
}
