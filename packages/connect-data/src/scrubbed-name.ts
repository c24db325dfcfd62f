export type Rename = (name: string) => string

export const keepName: Rename = (name) => name

/** Applies `scrub.invalid.names` for Avro: `unit price` becomes `unit_price`, and `1st` becomes `x1st`. */
export const scrubbedForAvro: Rename = (name) => scrubbed(name, /^[A-Za-z_]/)

/** Applies `scrub.invalid.names` for Protobuf, which also puts an `x` before a leading underscore. */
export const scrubbedForProtobuf: Rename = (name) => scrubbed(name, /^[A-Za-z]/)

/** Renames each part of a dotted name. */
export function renamedFullName(name: string, rename: Rename): string {
  return name.split('.').map(rename).join('.')
}

/**
 * Produces the same names as Confluent's converters, which URL-encode a name before replacing its invalid characters.
 */
function scrubbed(name: string, validStart: RegExp): string {
  const escaped = (character: string) =>
    ' *-.'.includes(character) ? '_' : Buffer.from(character).toString('hex').toUpperCase().replace(/../g, '_$&')
  return `${name === '' || validStart.test(name) ? '' : 'x'}${name.replace(/\W/gu, escaped)}`
}
