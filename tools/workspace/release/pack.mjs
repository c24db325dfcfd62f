/** `pnpm release:pack`: packs all published packages, or the named ones with their dependencies. */
import { join, resolve } from 'node:path'
import { root } from '../workspace.mjs'
import { parseArguments, runCommand } from './command.mjs'
import { allPackages, withDependencies } from './packages.mjs'
import { findRepository } from './repository.mjs'
import { packStandalone, STANDALONE } from './standalone.mjs'
import { cleanCommit, pack, tarballPath } from './tarballs.mjs'

const USAGE = `usage: pnpm release:pack [--out DIRECTORY] [--no-git] [PACKAGE...]

Packs all libraries and apps, or the named packages and their dependencies. The default directory is dist/tarballs.
Its subdirectory standalone gets the tarballs that install alone: ${Object.keys(STANDALONE).join(', ')}.
With --no-git, the manifests name neither the commit nor the repository.`

await runCommand(async (args) => {
  const options = { out: { type: 'string', default: join(root, 'dist', 'tarballs') }, 'no-git': { type: 'boolean' } }
  const { values, positionals } = parseArguments(USAGE, { args, options, allowPositionals: true })
  const packages = positionals.length === 0 ? allPackages() : withDependencies(positionals)
  const destination = resolve(values.out)
  if (values['no-git']) await pack(packages, destination)
  else await pack(packages, destination, cleanCommit(), { repository: findRepository() })
  for (const member of packages) console.log(join(destination, tarballPath(member)))
  for (const member of packages) if (member.name in STANDALONE) console.log(await packStandalone(member, destination))
})
