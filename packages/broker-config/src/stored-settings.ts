import { UNREADABLE } from '@ottla/platform/config'
import { type ConfigScope, settingOf } from './alter.ts'

/** Whether this release can act on a stored setting. A later Kafka may have added its name or its value. */
export function isUnderstood(scope: ConfigScope, name: string, text: string | null): boolean {
  const type = settingOf(scope, name)?.type
  if (type === undefined || text === null) return type !== undefined
  const value = type.read(text)
  return value !== UNREADABLE && type.isAmongChoices(value)
}
