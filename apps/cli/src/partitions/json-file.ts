import { readUnicodeFile, TextFileError } from '@ottla/app-kit/text-file'
import { InputError } from '../errors/report.ts'

/** Parses a JSON file, with or without a byte-order mark. Errors name the file and the cause. */
export function readJsonFile(path: string): unknown {
  const text = readFile(path)
  if (text.trim() === '') throw new InputError(`${path} is empty`)
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new InputError(`${path} is not valid JSON: ${(error as Error).message}`, { cause: error })
  }
}

function readFile(path: string): string {
  try {
    return readUnicodeFile(path)
  } catch (error) {
    if (error instanceof TextFileError) throw new InputError(error.message, { cause: error })
    throw error
  }
}

/** Returns the array of objects under the key `name`, or throws an error that names the file. */
export function listIn(path: string, value: unknown, name: string): Record<string, unknown>[] {
  const list = (value as Record<string, unknown> | null)?.[name]
  if (!Array.isArray(list)) throw new InputError(`${path} has no list "${name}"`)
  const odd = list.findIndex((item) => typeof item !== 'object' || item === null || Array.isArray(item))
  if (odd !== -1) throw new InputError(`${path}: ${name}[${odd}] is not an object`)
  return list
}

/** Returns the topic and partition of a JSON entry, or throws an error that names the file. */
export function partitionIn(path: string, item: Record<string, unknown>): { topic: string; partition: number } {
  const { topic, partition } = item
  if (typeof topic !== 'string' || !isWholeNumber(partition)) {
    throw new InputError(`${path}: ${JSON.stringify(item)} needs a "topic" and the number of its "partition"`)
  }
  return { topic, partition }
}

export function isWholeNumber(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

/** Throws if a file lists a partition more than once. */
export function rejectDuplicates(path: string, partitions: readonly { topic: string; partition: number }[]): void {
  const names = partitions.map(({ topic, partition }) => `${topic}-${partition}`)
  const repeated = new Set(names.filter((name, index) => names.indexOf(name) !== index))
  if (repeated.size > 0) throw new InputError(`${path} names partitions more than once: ${[...repeated].join(', ')}`)
}
