/**
 * Bundles the CLI when npm installs Ottla from the repository or packs the root package. Does nothing during `pnpm
 * install`, because `npm start` builds on demand.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { bundleProgram, requireNode, root } from './workspace.mjs'

const { npm_lifecycle_event: event, npm_config_user_agent: agent = '', npm_config_global: isGlobal } = process.env
if (event !== 'prepare' || !agent.startsWith('pnpm/')) {
  requireNode()
  if (isGlobal === 'true' && !existsSync(join(root, 'node_modules', 'esbuild'))) {
    console.error('npm 11 and older cannot install a git repository globally: use npm 12, or leave out --global.')
    process.exit(1)
  }
  await bundleProgram()
}
