/**
 * `pnpm release:publish`: checks the release, and publishes each package after its dependencies. It stops at the first
 * failure, so the registry never has a package whose dependencies are missing. A second run continues there.
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root, run } from '../workspace.mjs'
import { CommandError, git, runCommand } from './command.mjs'
import { allPackages } from './packages.mjs'
import { readPublishOptions } from './publish-options.mjs'
import { findRepository } from './repository.mjs'
import { checkTarballs, pack, tarballPath } from './tarballs.mjs'
import { findVersionProblems, pendingChangesets, releaseVersion } from './versions.mjs'

/** pnpm passes these to its scripts, and npm would warn of each for every package. */
const PNPM_SETTING = /^npm_config_(catalog|overrides|verify_deps_before_run|npm_globalconfig|_jsr_registry)$/

await runCommand(async (args) => {
  const options = readPublishOptions(args)
  const problems = [
    ...findVersionProblems(),
    ...findChangelogProblems(),
    ...(options.isRehearsal ? [] : findUnreleased()),
  ]
  if (problems.length > 0) throw new CommandError(`Nothing was published:\n- ${problems.join('\n- ')}`)

  const packages = allPackages()
  const commit = options.isRehearsal ? undefined : git('rev-parse', 'HEAD')
  const repository = findRepository()
  if (repository?.webUrl === undefined)
    console.error(
      "Warning: the git remote origin is not on GitHub, so the links in the packages' READMEs will not work.",
    )
  const temporary = mkdtempSync(join(tmpdir(), 'ottla-publish-'))
  try {
    if (options.tarballs === undefined) await pack(packages, temporary, commit, { repository })
    else checkTarballs(packages, options.tarballs, commit, repository)
    for (const [index, member] of packages.entries()) {
      const outcome = await publish(member, join(options.tarballs ?? temporary, tarballPath(member)), options)
      if (outcome === 'failed') throw new CommandError(describeInterruption(packages, index))
      console.log(`${outcome} ${member.name}@${member.version}`)
    }
  } finally {
    rmSync(temporary, { recursive: true, force: true })
  }
})

function findChangelogProblems() {
  const [, newest, body = ''] = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(/^## (.*)$/m)
  const version = releaseVersion()
  return newest === version && body.trim() !== '' ? [] : [`CHANGELOG.md does not start with a section for ${version}`]
}

/** Describes changes that would be published although the commit or the changelog does not have them. */
function findUnreleased() {
  const changed = git('status', '--porcelain')
  const changesets = pendingChangesets()
  return [
    ...(changed === '' ? [] : [`the working tree has uncommitted changes:\n${changed}`]),
    ...(changesets.length === 0 ? [] : [`changesets are pending (${changesets.join(', ')}); run pnpm release:version`]),
  ]
}

async function publish({ name, version }, tarball, { registry, tag, isDryRun }) {
  if (listVersions(name, registry).includes(version)) return 'already published'
  if (isDryRun) return 'would publish'
  const flags = [`--tag=${tag}`, '--access=public', '--dry-run=false', '--loglevel=warn']
  const env = Object.fromEntries(Object.entries(process.env).filter(([key]) => !PNPM_SETTING.test(key)))
  // npm keeps the terminal, so that it can ask for a one-time password.
  return (await run('npm', ['publish', tarball, ...registryFlags(registry), ...flags], { env })) === 0
    ? 'published'
    : 'failed'
}

function describeInterruption(packages, index) {
  const { name, version } = packages[index]
  return `${name}@${version} was not published. ${index} of ${packages.length} packages are done, and can be installed.
If npm reported E429, wait for the registry's rate limit to end. Otherwise, fix the cause.
Then run the same command on the same commit to continue.`
}

function listVersions(name, registry) {
  const args = ['view', name, 'versions', '--json', '--prefer-online', ...registryFlags(registry)]
  const { status, stdout, stderr, error } = spawnSync('npm', args, { cwd: root, encoding: 'utf8' })
  // npm prints a single version as a string, and nothing for a package without the tag `latest`.
  if (status === 0) return [JSON.parse(stdout.trim() || '[]')].flat(2)
  if (/"code": "E404"/.test(stdout)) return []
  throw new CommandError(`${registry} did not list the versions of ${name}:\n${error?.message ?? stderr}`)
}

/**
 * Returns the flags that make npm use only this registry. `--registry` alone is not enough: npm prefers the registry of
 * the package's scope, and then that of the default scope, and a user's settings may name either.
 */
function registryFlags(registry) {
  return [`--registry=${registry}`, '--scope=@ottla', `--@ottla:registry=${registry}`]
}
