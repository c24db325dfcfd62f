import { formatDouble } from '@ottla/java-compat/numbers'
import { type Setting, UNREADABLE } from '@ottla/platform/config'

/** Returns a value as Kafka prints it after parsing, such as `true` for `True`. An unreadable value is returned as it is. */
export function canonicalText({ type }: Setting, text: string): string {
  const value = type.read(text)
  if (value === UNREADABLE) return text
  switch (type.type) {
    case 'boolean':
    case 'short':
    case 'int':
      return String(value)
    case 'long':
      // The parsed value is not exact above 2^53.
      return String(BigInt(text))
    case 'double':
      return formatDouble(value as number)
    case 'list':
      return (value as string[]).join()
    case 'string':
    case 'class':
    case 'password':
      return text.trim()
  }
}
