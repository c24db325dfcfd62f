import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { readTextFile } from '@ottla/app-kit/text-file'
import { InputError } from '@ottla/app-kit/user-errors'

type Properties = Readonly<Record<string, string>>

const INITIAL_STATES = ['RUNNING', 'PAUSED', 'STOPPED'] as const

interface ConnectorFile {
  readonly settings: Properties
  readonly initialState?: (typeof INITIAL_STATES)[number] | undefined
}

/** Reads a connector's settings from a properties file, or from JSON in the REST API's format. */
export function readConnector(path: string): ConnectorFile & { name: string; path: string } {
  const { settings, initialState }: ConnectorFile = path.toLowerCase().endsWith('.json')
    ? readJson(path)
    : { settings: Object.fromEntries(readSettingsFile(path).entries) }
  if (settings.name === undefined) throw new InputError(`${path}: name must be set`)
  return { name: settings.name, settings, path, initialState }
}

/** Reads JSON that is either the settings themselves or a REST request body with `name` and `config`. */
function readJson(path: string): ConnectorFile {
  let read: unknown
  try {
    read = JSON.parse(readTextFile(path).text)
  } catch (error) {
    throw new InputError(`${path}: ${(error as Error).message}`, { cause: error })
  }
  const { name, config, initial_state: state } = (read ?? {}) as Readonly<Record<string, unknown>>
  const initialState = INITIAL_STATES.find((known) => known === String(state).toUpperCase())
  if (state && initialState === undefined)
    throw new InputError(`${path}: initial_state must be one of ${INITIAL_STATES.join(', ')}`)
  const settings =
    typeof config === 'object' && config !== null ? { ...config, ...(name !== undefined && { name }) } : read
  const entries = Object.entries(settings ?? {}).filter(([, value]) => value !== null)
  const nested = entries.find(([, value]) => typeof value === 'object')
  if (nested !== undefined) throw new InputError(`${path}: ${nested[0]} is not a string, a number, true or false`)
  return { settings: Object.fromEntries(entries.map(([key, value]) => [key, String(value)])), initialState }
}
