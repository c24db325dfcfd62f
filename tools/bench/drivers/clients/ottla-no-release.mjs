import { open as openOttla } from './ottla.mjs'

export const open = (options) => openOttla({ ...options, releases: false })
