import { params } from '../address.ts'

export const primitiveChoices = [
  ['int', 'Int'],
  ['long', 'Long'],
  ['float', 'Float'],
  ['double', 'Double'],
  ['uuid', 'UUID'],
] as const

export const PART_FIELDS = [
  'keyType',
  'valueType',
  'keySubject',
  'valueSubject',
  'keyFiles',
  'valueFiles',
  'keyMessage',
  'valueMessage',
]

/** The key and value types selected in the URL. */
export function chosenTypes(): Record<string, string> {
  return Object.fromEntries(Object.entries(params(...PART_FIELDS)).filter(([, type]) => type !== ''))
}
