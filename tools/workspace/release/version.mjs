/**
 * `pnpm release:version`: turns the pending changesets into new versions and a section of CHANGELOG.md.
 *
 * `changeset version` computes the versions. Its own changelogs are turned off, because it would repeat each entry in a
 * file for every package.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root, runQuietly } from '../workspace.mjs'
import { CommandError, parseArguments, runCommand } from './command.mjs'
import { pendingChangesets, releaseVersion, writeStatedVersions } from './versions.mjs'

const USAGE = 'usage: pnpm release:version\n\nSets the next version, and moves the changesets into CHANGELOG.md.'

await runCommand(async (args) => {
  parseArguments(USAGE, { args })
  const entries = pendingChangesets().map(readEntry)
  if (entries.length === 0) throw new CommandError('.changeset has no changesets, so there is nothing to release')
  const previous = releaseVersion()
  if ((await runQuietly(join(root, 'node_modules/.bin/changeset'), ['version'])) !== 0)
    throw new CommandError('changeset version failed; see its output above')

  const version = releaseVersion()
  const file = join(root, 'CHANGELOG.md')
  const changelog = readFileSync(file, 'utf8')
  // If only @ottla/kafkajs has changed, the other packages keep their version, and the entries join its section.
  const heading = `## ${version}\n\n`
  const [before, after] = splitBefore(changelog, /^## /m)
  const rest = version === previous ? after.replace(heading, '') : after
  writeFileSync(file, `${before}${heading}${entries.join('')}\n${rest}`)
  writeStatedVersions()
  console.log(`The version is ${version}. Edit its section in CHANGELOG.md, and commit all changes.`)
})

/** Converts the summary of a changeset to a list item. */
function readEntry(name) {
  const summary = readFileSync(join(root, '.changeset', name), 'utf8')
    .replace(/^---\n.*?^---$/ms, '')
    .trim()
  return summary === '' ? '' : `- ${summary.replace(/\n(?=.)/g, '\n  ')}\n`
}

function splitBefore(text, pattern) {
  const index = pattern.exec(text)?.index ?? text.length
  return [text.slice(0, index), text.slice(index)]
}
