import { readdirSync } from 'node:fs'
import { errors } from '../schema/errors.ts'
import type { Schema } from './generate.ts'

/**
 * Imports all schema files. This works only in tests, which can import TypeScript; `generate.mjs` bundles the files
 * instead.
 */
export async function loadSchema(): Promise<Schema> {
  return { apis: await load(''), records: await load('records/'), errors }
}

async function load(folder: string): Promise<Record<string, Record<string, unknown>>> {
  const location = new URL(`../schema/${folder}`, import.meta.url)
  const names = readdirSync(location).filter(
    (name) => name.endsWith('.ts') && name !== 'notation.ts' && name !== 'errors.ts',
  )
  const files = names.map(async (name): Promise<[string, Record<string, unknown>]> => {
    return [name.slice(0, -'.ts'.length), await import(new URL(name, location).href)]
  })
  return Object.fromEntries(await Promise.all(files))
}
