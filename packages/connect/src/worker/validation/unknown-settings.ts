import { settingsByOwner } from '@ottla/client'
import { workerReference } from '../reference.ts'

/** Settings with these prefixes belong to a client, a plug-in, a listener or an internal topic, which checks them itself. */
const DELEGATED =
  /^(producer|consumer|admin|(key|value|header)\.converter|config\.providers|listeners\.https|(config|offset|status)\.storage|ssl)\./

/** Returns the names of the worker settings that neither the worker nor its clients know. */
export function findUnknownSettings(settings: ReadonlyMap<string, string>): string[] {
  const known = new Set(Object.values(workerReference.settings).flatMap((table) => Object.keys(table)))
  const others = [...settings].filter(([name]) => !known.has(name) && !DELEGATED.test(name))
  return settingsByOwner(others).unknown.map(({ name }) => name)
}
