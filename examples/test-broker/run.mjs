// Runs the recipes with the `ottla` of this repository: `node run.mjs [go] [python] [java] [rust]`.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'

/**
 * `probe` succeeds if the language is installed. /usr/bin/python3 is tried too, because it sees the system's packages.
 */
const recipes = {
  go: [{ probe: ['go', 'version'], run: ['go', 'test', '-count=1', './...'] }],
  python: ['python3', '/usr/bin/python3'].map((python) => ({
    probe: [python, '-c', 'import confluent_kafka'],
    run: [python, '-B', '-m', 'unittest'],
  })),
  java: [{ probe: ['mvn', '--version'], run: ['mvn', '--quiet', '--batch-mode', 'test'] }],
  rust: [{ probe: ['cargo', '--version'], run: ['cargo', 'test', '--quiet'] }],
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(recipes)
const unknown = names.find((name) => !Object.hasOwn(recipes, name))
if (unknown !== undefined) {
  console.error(`there is no recipe ${unknown}: choose from ${Object.keys(recipes).join(', ')}`)
  process.exit(2)
}

const bin = mkdtempSync(join(tmpdir(), 'ottla-recipes-'))
symlinkSync(join(import.meta.dirname, '../../apps/cli/bin/ottla.js'), join(bin, 'ottla'))
const env = { ...process.env, PATH: `${bin}${delimiter}${process.env.PATH}` }
for (const name of names) {
  const succeeds = ([program, ...args], stdio) =>
    spawnSync(program, args, { cwd: join(import.meta.dirname, name), env, stdio }).status === 0
  const recipe = recipes[name].find(({ probe }) => succeeds(probe, 'ignore'))
  if (recipe === undefined) {
    console.log(`${name}: skipped, because this fails: ${recipes[name][0].probe.join(' ')}`)
    if (process.env.CI === 'true') process.exitCode = 1
  } else if (succeeds(recipe.run, 'inherit')) {
    console.log(`${name}: passed`)
  } else {
    console.log(`${name}: failed`)
    process.exitCode = 1
  }
}
rmSync(bin, { recursive: true })
