import type { Properties } from './config-def.ts'

/** Returns the settings whose names start with the prefix, with the prefix removed. */
export function withPrefix(properties: Properties, prefix: string): Record<string, string> {
  const matching = definedEntries(properties).filter(([name]) => name.startsWith(prefix))
  return Object.fromEntries(matching.map(([name, value]) => [name.slice(prefix.length), value]))
}

export function definedEntries(properties: Properties): [name: string, value: string][] {
  return Object.entries(properties).filter((entry): entry is [string, string] => typeof entry[1] === 'string')
}

export function sameProperties(one: Properties, other: Properties): boolean {
  return Object.keys({ ...one, ...other }).every((name) => one[name] === other[name])
}
