export { loginsOf, passwordMechanisms } from './access/credentials.ts'
export { defaultLimits, type RestLimits } from './limits.ts'
export { RestServer, type RestServerOptions } from './server.ts'
