import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'

// What every command loads is in the key of every command's stored result, also of the slow clusters with Apache Kafka.
it('loads Connect, Streams, SQL and the registry only for the commands that need them', () => {
  const files = new Set([join(import.meta.dirname, 'main.ts')])
  const packages = new Set()
  for (const file of files) {
    for (const [, name] of readFileSync(file, 'utf8').matchAll(/^(?:import|export) (?!type )[^']*? from '(.+)'$/gm)) {
      if (name!.startsWith('.')) files.add(join(dirname(file), name!))
      else packages.add(name)
    }
  }
  expect(packages).toContain('@ottla/rig')
  expect([...packages].filter((name) => /^@ottla\/(connect|streams|sql|schema-registry)/.test(`${name}`))).toEqual([])
})
