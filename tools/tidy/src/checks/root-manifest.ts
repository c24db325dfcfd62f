import type { Check, Finding } from '../finding.ts'
import type { Manifest, Tree } from '../tree.ts'

interface RootManifest extends Manifest {
  version: string
  files: string[]
  optionalDependencies?: Record<string, string>
  overrides?: Record<string, string>
}

/**
 * npm installs the program by the package.json of the root and knows nothing of the workspace. So that file says in npm's
 * words what the manifests of the members say in pnpm's.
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
      files: program.files.map((file) => `apps/cli/${file}`),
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

/** Packages from outside that the bundles of the program hold: its own, and those of the members that it is made of. */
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

/** What the program is built and tested with, as opposed to what it holds. */
const tools = ['esbuild', 'fast-check', 'vitest']

function withVersions(names: readonly string[], versions: Map<string, string>): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, versions.get(name) ?? 'a version in the catalog']))
}

/** A section of pnpm-workspace.yaml with a package and its version on each line. */
function versionsOf(tree: Tree, section: string): Map<string, string> {
  const [, after = ''] = (tree.read('pnpm-workspace.yaml') ?? '').split(new RegExp(`^${section}:\n`, 'm'))
  const [lines = ''] = /^(?: .*\n)*/.exec(after) ?? []
  return new Map([...lines.matchAll(/^ +"?([^\s":]+)"?: (\S+)$/gm)].map(([, name, version]) => [name!, version!]))
}
