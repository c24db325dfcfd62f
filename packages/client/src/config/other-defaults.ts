import {
  type DefaultsName,
  type DefaultsTables,
  defaultsNames,
  defaultValues,
  parseDefaultsName,
} from '@ottla/platform/internal/defaults'
import { ClientError } from '../errors.ts'
import { isSettingGiven } from './shared-settings.ts'

/** Returns the options with the selected table's value for each one that is not set. */
export function applyDefaults<Options extends object>(
  tables: DefaultsTables,
  given: DefaultsName | undefined,
  options: Options,
): Options {
  if (given === undefined) return options
  const name = parseDefaultsName(given)
  if (name === undefined)
    throw new ClientError(
      'invalid-config',
      `defaults=${JSON.stringify(given)}: expected one of ${defaultsNames.join(', ')}`,
    )
  const missing = Object.entries(defaultValues(tables, name)).filter(([setting]) => !isSettingGiven(options, setting))
  return { ...options, ...Object.fromEntries(missing) }
}
