export { isFirstDevelopmentEpoch, startEpochRecord } from './voters/development-epochs.ts'
