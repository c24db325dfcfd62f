import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'

const PROJECT = new URL('../../../apps/cli/src/connect-worker/scaffold/connector-project.ts', import.meta.url)

/**
 * `nx g @ottla/generators:connector NAME --kind sink`: the package that `ottla connect new` writes. It is not a member of the
 * workspace, because it is published by itself.
 *
 * @param {import('./package.mjs').Tree} tree
 * @param {{ name: string, kind: 'sink' | 'source' | 'transform', directory?: string }} options
 */
export default async function generateConnector(tree, { name, kind, directory }) {
  // nx cannot load TypeScript here, and the workspace may not be built yet.
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(PROJECT)],
    bundle: true,
    format: 'esm',
    write: false,
  })
  const { connectorProject } = await import(
    `data:text/javascript;base64,${Buffer.from(outputFiles[0]?.contents ?? []).toString('base64')}`
  )
  const project = connectorProject(name, kind)
  const folder = directory ?? `connectors/${project.folder}`
  if (tree.exists(folder)) throw new Error(`${folder} exists already`)
  for (const [path, text] of Object.entries(project.files)) tree.write(`${folder}/${path}`, text)
}
