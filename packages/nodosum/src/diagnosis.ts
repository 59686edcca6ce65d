export type { Cause, Conclusion, Finding } from '@nodosum/admin/internal'
export {
  type ConfigurationExplanation,
  type ExplainedOption,
  explainConfiguration,
} from './config/explain-configuration.ts'
export {
  type ProfileDefault,
  type ProfileName,
  profileDefaults,
} from './config/profile-defaults.ts'
export { diagnose } from './diagnosis/diagnose.ts'
export { validateConfiguration } from './start/validate-configuration.ts'
