// Types for the copy of Preact that Maven unpacks next to the sources.
export * from "preact";
