import type { Check, Finding } from '../finding.ts'
import type { Manifest, Tree } from '../tree.ts'

interface RootManifest extends Manifest {
  version: string
  files: string[]
  optionalDependencies?: Record<string, string>
  overrides?: Record<string, string>
}

/**
 * Checks that the root package.json matches the workspace manifests. npm installs the CLI from that file alone and
 * cannot read a pnpm workspace.
 */
export const rootManifest: Check = {
  name: 'package.json of the root installs the program',
  level: 'fails',
  run(tree) {
    const program = tree.members.find(({ path }) => path === 'apps/cli')?.manifest as RootManifest | undefined
    if (program === undefined) return []
    const findings: Finding[] = []
    const root = JSON.parse(tree.read('package.json') ?? '{}') as RootManifest
    const versions = versionsOf(tree, 'catalog')
    const expected = {
      version: program.version,
      files: ['NOTICE', ...program.files.map((file) => `apps/cli/${file}`)],
      dependencies: withVersions(Object.keys(program.dependencies ?? {}), versions),
      optionalDependencies: withVersions(Object.keys(program.optionalDependencies ?? {}), versions),
      devDependencies: withVersions([...bundledBy(tree, program), 'esbuild'].sort(), versions),
      overrides: Object.fromEntries(versionsOf(tree, 'overrides')),
    }
    for (const [field, value] of Object.entries(expected)) {
      if (JSON.stringify(root[field as keyof RootManifest] ?? {}) !== JSON.stringify(value)) {
        findings.push({ file: 'package.json', message: `${field} should be ${JSON.stringify(value)}` })
      }
    }
    const lock = tree.read('package-lock.json') ?? '{}'
    const { packages } = JSON.parse(lock) as { packages?: Record<string, Manifest> }
    const { dependencies, devDependencies } = packages?.[''] ?? {}
    if (JSON.stringify([dependencies, devDependencies]) !== JSON.stringify([root.dependencies, root.devDependencies])) {
      const message = 'is older than package.json: run `node tools/workspace/npm-lock.mjs`'
      findings.push({ file: 'package-lock.json', message })
    }
    if (lock.includes('"resolved"')) findings.push({ file: 'package-lock.json', message: 'names hosts' })
    return findings
  },
}

/** Returns the third-party packages bundled into the CLI, including those of its workspace dependencies. */
function bundledBy(tree: Tree, program: Manifest): Set<string> {
  const found = new Set<string>()
  const seen = new Set<string>()
  const isInstalled = (name: string) => program.dependencies?.[name] !== undefined
  const visit = (names: readonly string[]) => {
    for (const name of names.filter((name) => !seen.has(name))) {
      seen.add(name)
      const member = tree.members.find((one) => one.name === name)
      if (member?.path.startsWith('apps/')) visit(bundledNames(member.manifest))
      else if (member !== undefined) visit(Object.keys(member.manifest.dependencies ?? {}))
      else if (!isInstalled(name)) found.add(name)
    }
  }
  visit(bundledNames(program))
  return found
}

/** An app lists the packages that it bundles as development dependencies. */
function bundledNames(app: Manifest): string[] {
  return Object.keys(app.devDependencies ?? {}).filter((name) => !tools.includes(name))
}

/** Development dependencies that are build or test tools and are not bundled. */
const tools = ['esbuild', 'fast-check', 'vitest']

function withVersions(names: readonly string[], versions: Map<string, string>): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, versions.get(name) ?? 'a version in the catalog']))
}

/** Parses a section of pnpm-workspace.yaml that maps packages to versions. */
function versionsOf(tree: Tree, section: string): Map<string, string> {
  const [, after = ''] = (tree.read('pnpm-workspace.yaml') ?? '').split(new RegExp(`^${section}:\n`, 'm'))
  const [lines = ''] = /^(?: .*\n)*/.exec(after) ?? []
  return new Map([...lines.matchAll(/^ +"?([^\s":]+)"?: (\S+)$/gm)].map(([, name, version]) => [name!, version!]))
}
