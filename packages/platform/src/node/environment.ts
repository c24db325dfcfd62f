import { hostname, networkInterfaces } from 'node:os'

/** Returns an environment variable, or `undefined` if it is not set. */
export function environmentVariable(name: string): string | undefined {
  return process.env[name]
}

/** Returns the host name of this machine. */
export function machineName(): string {
  return hostname()
}

/** Returns the dual-stack address `::`, unless the machine has no IPv6 and so cannot bind it. */
export function findWildcardAddress(): string {
  const addresses = Object.values(networkInterfaces()).flat()
  return addresses.some((address) => address?.family === 'IPv6') ? '::' : '0.0.0.0'
}
