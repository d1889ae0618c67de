// Modules that only the build of the playground installs or makes.
declare module "codemirror";
declare module "@codemirror/*";
declare module "@lezer/*";
declare module "*.css";
