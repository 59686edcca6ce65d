/** The released entry for what is now in `@nodosum/jobs/schedules`. */
export {
  type ScheduleContext,
  type ScheduleOptions,
  ScheduleService,
  type ScheduleStatus,
  type Schedules,
} from '@nodosum/jobs/schedules'
