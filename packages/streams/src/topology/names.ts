import { StreamsError } from '../errors.ts'

const NAME_SIZE_MAX = 249

/** Validates a node or store name. Such names become part of topic names, which allow few characters. */
export function checkName(name: string): string {
  if (!/^[\w.-]+$/.test(name) || name === '.' || name === '..' || name.length > NAME_SIZE_MAX) {
    throw new StreamsError(
      'topology',
      `${JSON.stringify(name)} is not a valid name: it takes 1 to ${NAME_SIZE_MAX} letters, digits, dots, dashes and underscores`,
    )
  }
  return name
}
