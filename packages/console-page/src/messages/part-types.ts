import { params } from '../address.ts'

export const primitiveChoices = [
  ['int', 'Int'],
  ['long', 'Long'],
  ['float', 'Float'],
  ['double', 'Double'],
  ['uuid', 'UUID'],
] as const

/** The binary key and value types selected in the URL. */
export function chosenTypes(): Record<string, string> {
  return Object.fromEntries(Object.entries(params('keyType', 'valueType')).filter(([, type]) => type !== ''))
}
