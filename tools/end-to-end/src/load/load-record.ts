import { createHash } from 'node:crypto'

/**
 * Builds a self-verifying value, `producer number filler`, in which the filler's length and content derive from the
 * other two fields.
 */
export function loadValue(producer: string, number: number): string {
  const digest = createHash('sha1').update(`${producer} ${number}`).digest('hex')
  const length = 20 + (Number.parseInt(digest.slice(0, 4), 16) % 1_500)
  return `${producer} ${number} ${digest.repeat(Math.ceil(length / digest.length)).slice(0, length)}`
}

/** Parses a value into its producer and number. Throws if the value is corrupt. */
export function readLoadValue(value: string): { producer: string; number: number } {
  const [producer = '', digits = ''] = value.split(' ', 2)
  const number = Number(digits)
  if (!/^\d+$/.test(digits) || value !== loadValue(producer, number)) {
    throw new Error(`no producer wrote ${JSON.stringify(value.slice(0, 80))} (${value.length} characters)`)
  }
  return { producer, number }
}
