export { loginsOf, passwordMechanisms } from '@ottla/http-logins'
export { defaultLimits, type RestLimits } from './limits.ts'
export { RestServer, type RestServerOptions } from './server.ts'
