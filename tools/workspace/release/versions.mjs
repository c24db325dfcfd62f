/** The version of a release, and the files that state it besides the manifests of the packages. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../workspace.mjs'
import { CommandError } from './command.mjs'
import { publishedPackages, readJson } from './packages.mjs'

/** Libraries that depend on KafkaJS check that it has version 2, so this package is versioned separately. */
const KAFKAJS = '@ottla/kafkajs'

/** Each pattern matches a version in its file. */
const STATED_VERSIONS = {
  'package.json': /(?<=^ {2}"version": ")[^"]+/gm,
  'package-lock.json': /(?<="name": "ottla",\s+"version": ")[^"]+/g,
  'deploy/helm/ottla/Chart.yaml': /(?<=^(?:version|appVersion): )\S+/gm,
  'docs/deploy/kubernetes.md': /(?<=\$REGISTRY\/broker:)\S+/g,
  'packages/client/src/connection/connection.ts': /(?<=softwareVersion \?\? ')[^']+/g,
}

export function releaseVersion() {
  return readJson(join(root, 'apps/cli/package.json')).version
}

/** Returns the file names of the changesets that no release includes yet. */
export function pendingChangesets() {
  return readdirSync(join(root, '.changeset'))
    .filter((name) => name.endsWith('.md') && name !== 'README.md')
    .sort()
}

export function writeStatedVersions() {
  for (const [file, pattern] of Object.entries(STATED_VERSIONS)) {
    writeFileSync(join(root, file), readFileSync(join(root, file), 'utf8').replace(pattern, releaseVersion()))
  }
  const problems = findVersionProblems()
  if (problems.length > 0) throw new CommandError(problems.join('\n'))
}

/** Describes every package and file whose version does not belong to the release. */
export function findVersionProblems() {
  const expected = releaseVersion()
  const fixed = readJson(join(root, '.changeset/config.json')).fixed.flat()
  const problems = []
  for (const { name, version } of publishedPackages()) {
    if (name === KAFKAJS) {
      if (!version.startsWith('2.')) problems.push(`${name} has version ${version}, but must stay at 2.x`)
      continue
    }
    if (version !== expected) problems.push(`${name} has version ${version} instead of ${expected}`)
    if (!fixed.includes(name)) problems.push(`${name} is missing from "fixed" in .changeset/config.json`)
  }
  for (const [file, pattern] of Object.entries(STATED_VERSIONS)) {
    const stated = readFileSync(join(root, file), 'utf8').match(pattern) ?? []
    const wrong = stated.find((version) => version !== expected)
    if (wrong !== undefined) problems.push(`${file} states version ${wrong} instead of ${expected}`)
    if (stated.length === 0) problems.push(`${file} no longer states the version; update ${import.meta.filename}`)
  }
  return problems
}
