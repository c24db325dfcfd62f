import { bufferOf } from '@ottla/platform'

/** SQL syntax that PostgreSQL and SQLite have in common. */

export function doubleQuoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`
}

export function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`
}

export function hexOf(bytes: Uint8Array): string {
  return bufferOf(bytes).toString('hex')
}

export function onConflictUpdate(keys: readonly string[], others: readonly string[]): string {
  const action = others.length === 0 ? 'NOTHING' : `UPDATE SET ${others.map((name) => `${name}=EXCLUDED.${name}`)}`
  return `ON CONFLICT (${keys}) DO ${action}`
}
