/**
 * `nx g @ottla/generators:package NAME --layer L1 --purpose "..."`: a package that builds, passes tidy
 * and has one export to replace.
 *
 * @typedef {{ exists(path: string): boolean, write(path: string, content: string): void, read(path: string, encoding: 'utf-8'): string | null }} Tree
 * @param {Tree} tree
 * @param {{ name: string, layer: string, purpose: string }} options
 */
export default async function generatePackage(tree, { name, layer, purpose }) {
  const folder = `packages/${name}`
  if (tree.exists(`${folder}/package.json`)) throw new Error(`${folder} exists already`)
  const manifest = {
    name: `@ottla/${name}`,
    version: JSON.parse(tree.read('package.json', 'utf-8') ?? '{}').version ?? '0.0.0',
    description: purpose,
    license: 'Apache-2.0',
    type: 'module',
    engines: { node: '>=26.0.0' },
    sideEffects: false,
    files: ['dist/esm', 'dist/cjs'],
    exports: { '.': { source: './src/index.ts', types: './dist/index.d.ts', default: './dist/index.js' } },
    scripts: {
      build: 'tsc -b',
      check: 'tsc -b',
      test: 'node ../../tools/workspace/test-package.mjs',
      prepack: 'node ../../tools/workspace/library.mjs',
    },
    dependencies: {},
  }
  const config = { extends: '../../tsconfig.package.json', references: [] }
  tree.write(`${folder}/package.json`, json(manifest))
  tree.write(`${folder}/tsconfig.json`, json(config))
  tree.write(
    `${folder}/turbo.json`,
    json({ extends: ['//'], tags: [layer], tasks: { build: { outputs: ['dist/**'] } } }),
  )
  tree.write(`${folder}/src/index.ts`, 'export {}\n')
  tree.write(
    `${folder}/README.md`,
    `# @ottla/${name}\n\n${purpose}\n\n## File map\n\n| file | what it holds |\n|---|---|\n| \`index.ts\` | the public list |\n\n## Invariants\n`,
  )
  const root = JSON.parse(tree.read('tsconfig.json', 'utf-8') ?? '{"references":[]}')
  root.references.push({ path: folder })
  tree.write('tsconfig.json', json(root))
}

/** @param {unknown} value */
const json = (value) => `${JSON.stringify(value, null, 2)}\n`
